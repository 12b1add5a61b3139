## source
devcluster mysql "SELECT * FROM shop.orders WHERE amount > 10"
## target
devcluster mysql "SELECT * FROM shop.large_orders"
