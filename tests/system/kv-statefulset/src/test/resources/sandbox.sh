# Runs in the new namespaces of a pod, and keeps them until its input ends.
# Arguments: host name, address, name of the link on the node, directory of the pod, volume or nothing.
hostname "$1"
ip link add eth0 type veth peer name "$3" netns 1
nsenter --target 1 --net ip link set "$3" master pods up
ip address add "$2/16" dev eth0
ip link set eth0 up
ip link set lo up
for file in hosts resolv.conf nsswitch.conf; do
	mount --bind "$4/$file" "/etc/$file"
done
if [ -n "$5" ]; then
	# Only root can create a directory in /var/lib. If the build is in there, it stays visible.
	mkdir -p "$4/lib/kv"
	mount --bind "$5" "$4/lib/kv"
	case $4 in /var/lib/*)
		top=$(echo "$4" | cut -d/ -f4)
		mkdir "$4/lib/$top"
		mount --bind "/var/lib/$top" "$4/lib/$top"
	esac
	mount --rbind "$4/lib" /var/lib
fi
echo ready
exec cat
