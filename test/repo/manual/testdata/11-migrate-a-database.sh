## before: weft status
await_status move 'follows the log'

## last
weft diff shop newshop
weft diff shop app
