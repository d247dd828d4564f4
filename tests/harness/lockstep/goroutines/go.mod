module labs

go 1.22
