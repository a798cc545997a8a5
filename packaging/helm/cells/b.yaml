# The nodes of the cell b in one region. Name the release b, because gateway.yaml names its pods.
cell: b
region: us
