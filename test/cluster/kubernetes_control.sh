# Sets up the network of the control plane in new namespaces, and becomes etcd.
ip link set lo up
ip address add "$SERVICE/32" dev lo # so the Service "kubernetes" needs no kube-proxy
ip link add br0 address 02:00:00:00:00:01 type bridge # a fixed address does not change when a node is cut off
ip address add "$CONTROL/24" dev br0
ip link set br0 up
exec etcd --data-dir etcd --unsafe-no-fsync --listen-peer-urls http://127.0.0.1:2380 \
  --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
