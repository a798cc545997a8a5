# The nodes of the cell b in one region. gateway.yaml relies on this name.
fullnameOverride: b
cell: b
region: us
