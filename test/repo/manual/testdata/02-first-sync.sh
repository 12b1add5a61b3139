## before: --save
weft diff orders.csv sqlite:shop.db/orders
