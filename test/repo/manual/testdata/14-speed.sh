## last
weft diff shop/orders ./orders --key id
