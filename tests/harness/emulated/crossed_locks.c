// A Maelstrom node whose two threads take two locks in opposite orders at its first request.
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static pthread_mutex_t first = PTHREAD_MUTEX_INITIALIZER, second = PTHREAD_MUTEX_INITIALIZER;

static void* backwards(void* unused) {
    pthread_mutex_lock(&second);
    usleep(1000);
    pthread_mutex_lock(&first);  // BACKWARDS
    return unused;
}

int main(void) {
    char line[1000];
    int id = 0;
    pthread_t thread;
    if (fgets(line, sizeof(line), stdin) == NULL || sscanf(strstr(line, "\"msg_id\":"), "\"msg_id\":%d", &id) != 1) {
        return 1;
    }
    printf("{\"src\":\"n1\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":%d}}\n", id);
    fflush(stdout);
    pthread_create(&thread, NULL, backwards, NULL);
    pthread_mutex_lock(&first);
    usleep(1000);
    pthread_mutex_lock(&second);  // FORWARDS
    return 0;
}
