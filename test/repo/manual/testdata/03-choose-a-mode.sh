## last
weft diff customers.csv sqlite:crm.db/mirror --key id
