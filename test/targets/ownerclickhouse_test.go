package targets

var ownersOfClickHouse = []ownerTable{}
