# In the unpacked distribution: docker build -t etcd .
ARG JAVA=eclipse-temurin:25-jre
FROM $JAVA
COPY . /opt/etcd
# Writes the class archive.
RUN ln -s /opt/etcd/bin/etcd /usr/local/bin/etcd && etcd prepare
# A new volume gets the owner and the mode of its directory. The user is that of the Compose files. The group is for
# root without capabilities, and for platforms that assign a user, such as OpenShift.
RUN install -d -o 10001 -g 0 -m 770 /var/lib/etcd
WORKDIR /var/lib/etcd
EXPOSE 2379 2380
# As in etcd's image, so that the same arguments work.
ENTRYPOINT []
CMD ["/usr/local/bin/etcd"]
