package targets

var ownersOfDocuments = []ownerTable{}
