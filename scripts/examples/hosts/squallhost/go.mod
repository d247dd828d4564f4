module squallhost

go 1.19
