# In the unpacked distribution: docker build -t etcd .
ARG JAVA=eclipse-temurin:25-jre
FROM $JAVA
COPY . /opt/etcd
# Writes the class archive.
RUN ln -s /opt/etcd/bin/etcd /usr/local/bin/etcd && etcd prepare
# For the user of the Compose files. A new volume gets the owner of its directory.
RUN mkdir /var/lib/etcd && chown 10001:10001 /var/lib/etcd
WORKDIR /var/lib/etcd
EXPOSE 2379 2380
# As in etcd's image, so that the same arguments work.
ENTRYPOINT []
CMD ["/usr/local/bin/etcd"]
