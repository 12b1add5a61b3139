package targets

var ownersOfDatabases = []ownerTable{}
