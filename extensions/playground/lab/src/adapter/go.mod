module lab/faultscope

go 1.15
