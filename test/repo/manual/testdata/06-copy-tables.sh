## before: --replace
psql -h pg1 -U etl reports -c "INSERT INTO customers (id) VALUES (-1)"
## last
weft diff shop dwh --table customers,orders
weft diff shop/orders dwh/raw_orders
