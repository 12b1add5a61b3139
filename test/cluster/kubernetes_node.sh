# Process 1 of node number $N, in new namespaces. It furnishes them, and runs containerd and the kubelet.
cluster=$PWD name=node$N home=$PWD/node$N
mount --make-rprivate / # first of all: no mount may reach the machine
mkdir -p "$home/lib" "$home/log" "$home/cni" "$home/sysctl" "$home/plugins"
cd "$home"

# The node has the address 10.77.0.1N, and its pods have 10.78.N.x.
other=$((3 - N))
ip link add eth0 type veth peer name "$name" netns "$CONTROL_NETWORK"
nsenter --net="$CONTROL_NETWORK" sh -ec "ip link set $name master br0 up; ip route add 10.78.$N.0/24 via 10.77.0.1$N"
ip link set lo up
ip address add "10.77.0.1$N/24" dev eth0
ip link set eth0 up
ip route add default via "$CONTROL"
ip route add "10.78.$other.0/24" via "10.77.0.1$other"

mount -t proc proc /proc
echo "$name" >/proc/sys/kernel/hostname
mount -t tmpfs tmpfs /run
mount --bind lib /var/lib
mount --bind log /var/log

# The node sees its own cgroup as the root.
version=$(stat -f -c %T /sys/fs/cgroup)
umount -l /sys/fs/cgroup
if [ "$version" = cgroup2fs ]; then
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  mkdir /sys/fs/cgroup/daemons # a cgroup that has processes cannot pass controllers on
  echo 0 >/sys/fs/cgroup/daemons/cgroup.procs
  for controller in $(cat /sys/fs/cgroup/cgroup.controllers); do echo "+$controller" >/sys/fs/cgroup/cgroup.subtree_control; done
else
  mount -t tmpfs tmpfs /sys/fs/cgroup
  for controllers in $(cut -d: -f2 /proc/self/cgroup); do
    folder=${controllers#name=}
    [ "$folder" = "$controllers" ] || controllers=none,$controllers
    mkdir "/sys/fs/cgroup/$folder"
    mount -t cgroup -o "$controllers" cgroup "/sys/fs/cgroup/$folder"
    case $folder in *,*) for one in $(echo "$folder" | tr , ' '); do ln -s "$folder" "/sys/fs/cgroup/$one"; done ;; esac
  done
fi

# The kubelet wants these settings for the whole machine. It gets files that have them.
pretend() {
  echo "$2" >"sysctl/${1##*/}"
  mount --bind "sysctl/${1##*/}" "/proc/sys/$1"
}
pretend vm/overcommit_memory 1
pretend vm/panic_on_oom 0
pretend kernel/panic 10
pretend kernel/panic_on_oops 1
pretend kernel/keys/root_maxkeys 1000000
pretend kernel/keys/root_maxbytes 25000000
mount --make-rshared /

# The network plugin is "bridge", but it first lets the test process start or stop the pod's relay (kubernetes_pods.go).
ln -s "$CNI/bridge" "$CNI/host-local" "$CNI/loopback" plugins/
cat >plugins/relayed <<END
#!/bin/sh -e
case \$CNI_COMMAND in ADD | DEL)
  [ \$CNI_COMMAND = DEL ] || nsenter --net="\$CNI_NETNS" ip link set lo up
  answer=$home/answer-\$\$
  mkfifo "\$answer"
  echo "\$CNI_COMMAND $name \$CNI_CONTAINERID /\${CNI_NETNS##*/} \$answer" >$cluster/pods.fifo
  read -r problem <"\$answer"
  rm "\$answer"
  [ -z "\$problem" ] || { echo "\$problem" >&2; exit 1; }
esac
exec $home/plugins/bridge
END
chmod +x plugins/relayed
cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "relayed", "bridge": "cni0", "isDefaultGateway": true,
  "ipam": {"type": "host-local", "subnet": "10.78.$N.0/24"}}]}
END

cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs",
  "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs"]
grpc.address = "$home/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "$TOOLS_IMAGE"
disable_apparmor = true
restrict_oom_score_adj = true
cni.bin_dir = "$home/plugins"
cni.conf_dir = "$home/cni"
END

# Only the cluster's own network reaches the kubelet's port. protectKernelDefaults makes the kubelet fail rather than write.
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://$home/containerd.sock
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
failCgroupV1: false
failSwapOn: false
protectKernelDefaults: true
oomScoreAdj: $(cat /proc/self/oom_score_adj)
makeIPTablesUtilChains: false
resolvConf: ""
clusterDNS: [127.0.0.1] # nothing answers there
volumePluginDir: $home/flex
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 50Mi, nodefs.available: 100Mi}
nodeLeaseDurationSeconds: 12
volumeStatsAggPeriod: 10s
END

containerd --config containerd.toml >"$cluster/log/$name-containerd.log" 2>&1 &
until [ -S containerd.sock ]; do
  kill -0 $!
  sleep 0.1
done
ctr --address containerd.sock --connect-timeout 10m --namespace k8s.io images import "$TOOLS_ARCHIVE"
kubelet --config kubelet.yaml --kubeconfig "$cluster/inside.kubeconfig" --node-ip "10.77.0.1$N" &
wait $! # meanwhile the shell collects the orphans of the namespace
