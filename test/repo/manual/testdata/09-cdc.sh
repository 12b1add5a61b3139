## before: DELETE FROM shop.orders WHERE id = 6
await_status follow streaming

## before: weft status
await_status follow 'follows the log.* 1 deleted'

## last
weft diff shop replica
