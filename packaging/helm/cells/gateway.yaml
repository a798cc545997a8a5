# The gateways of one region, in front of the releases a and b in the same namespace.
fullnameOverride: gateway
region: us
gateway:
  cells:
    a:
      - a-0.a-nodes:7080
      - a-1.a-nodes:7080
      - a-2.a-nodes:7080
    b:
      - b-0.b-nodes:7080
      - b-1.b-nodes:7080
      - b-2.b-nodes:7080
