# The gateways of one region, in front of the releases a and b in the same namespace.
region: us
gateway:
  cells:
    a:
      - http://a-0.a-nodes:7080
      - http://a-1.a-nodes:7080
      - http://a-2.a-nodes:7080
    b:
      - http://b-0.b-nodes:7080
      - http://b-1.b-nodes:7080
      - http://b-2.b-nodes:7080
