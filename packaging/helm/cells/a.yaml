# The nodes of the cell a in one region. Name the release a, because gateway.yaml names its pods.
cell: a
region: us
