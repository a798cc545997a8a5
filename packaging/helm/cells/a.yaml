# The nodes of the cell a in one region. gateway.yaml relies on this name.
fullnameOverride: a
cell: a
region: us
