## last
weft diff mysql://etl@db1/shop/orders postgresql://etl@pg1/reports --where 'amount > 20'
