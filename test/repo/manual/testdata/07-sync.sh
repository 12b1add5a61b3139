## last
weft diff shop sqlite:mirror.db
weft diff shop/orders sqlite:archive.db/orders --deletes mark
