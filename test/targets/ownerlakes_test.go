package targets

var ownersOfLakes = []ownerTable{}
