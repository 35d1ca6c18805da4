# In the unpacked distribution: docker build -t etcd .
ARG JAVA=eclipse-temurin:25-jre
FROM $JAVA
COPY . /opt/etcd
# The first call writes the class archive.
RUN ln -s /opt/etcd/bin/etcd /usr/local/bin/etcd && etcd --version
WORKDIR /var/lib/etcd
EXPOSE 2379 2380
# As in etcd's image, so that the same arguments work.
ENTRYPOINT []
CMD ["/usr/local/bin/etcd"]
