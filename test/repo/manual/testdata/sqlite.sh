## last
weft diff mysql://etl@db1/shop postgresql://etl@pg1/reports
