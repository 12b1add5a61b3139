## last
devcluster compare --table shop.orders --columns id,customer,created_at --delimiter $'\t' --path /data/datax/orders/dt=20260301
devcluster compare --table shop.orders --columns id,customer --path /data/flinkx/orders/pt=20260301
