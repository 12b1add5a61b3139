## last
weft diff mysql://etl@db1/shop/orders postgresql://etl@pg1/reports/sales/
test "$(wc -l <large.csv)" = 881
