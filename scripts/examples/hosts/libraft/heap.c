// A heap for each node. A kill ends a server in any state, without raft_close, so the host must be
// able to free its memory unaided. Blocks start zeroed, so that no output depends on earlier runs.
#include <stdalign.h>

#include "node.h"

struct block {
    alignas(max_align_t) struct block* next;
    struct block** link;  ///< What points to this block.
    size_t size;
};

static void* allocate(void* owner, size_t size) {
    struct node* node = owner;
    struct block* block = calloc(1, sizeof *block + size);
    if (!block) {
        abort();
    }
    *block = (struct block){node->heap, &node->heap, size};
    if (block->next) {
        block->next->link = &block->next;
    }
    node->heap = block;
    return block + 1;
}

static void release(void* owner, void* memory) {
    (void)owner;
    if (!memory) {
        return;
    }
    struct block* block = (struct block*)memory - 1;
    *block->link = block->next;
    if (block->next) {
        block->next->link = block->link;
    }
    free(block);
}

static void* allocate_array(void* owner, size_t count, size_t size) {
    return allocate(owner, count * size);
}

static void* reallocate(void* owner, void* memory, size_t size) {
    void* moved = allocate(owner, size);
    if (memory) {
        const size_t before = ((struct block*)memory - 1)->size;
        memcpy(moved, memory, before < size ? before : size);
        release(owner, memory);
    }
    return moved;
}

void heap_use(struct node* node) {
    // Only the libuv backend asks for aligned memory.
    static struct raft_heap heap = {
        .malloc = allocate, .free = release, .calloc = allocate_array, .realloc = reallocate};
    heap.data = node;
    raft_heap_set(&heap);
}

void heap_release(struct node* node) {
    while (node->heap) {
        release(node, node->heap + 1);
    }
}
