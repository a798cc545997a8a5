# A Keycloak realm by the recipe in docs/how-to/integrate/identity-providers.md. A user's id is "id-" and the login name.
def user: {
  id: "id-\(.)", username: ., email: "\(.)@shop.example", enabled: true, firstName: ., lastName: "Example",
  credentials: [{type: "password", value: "secret"}]
};

{
  realm: "shop",
  enabled: true,
  accessTokenLifespan: 3600,
  roles: {client: {likewise: [{name: "moderate"}]}},
  clients: [
    {clientId: "likewise", standardFlowEnabled: false},
    {
      clientId: "web", publicClient: true, directAccessGrantsEnabled: true, fullScopeAllowed: false,
      redirectUris: ["https://www.example/signed-in"],
      protocolMappers: [{
        name: "audience", protocol: "openid-connect", protocolMapper: "oidc-audience-mapper",
        config: {"included.client.audience": "likewise", "access.token.claim": "true"}
      }]
    }
  ],
  clientScopeMappings: {likewise: [{client: "web", roles: ["moderate"]}]},
  users: [("ann", "bob", "user\(range(10))", "spammer\(range(30))" | user), ("mod" | user + {clientRoles: {likewise: ["moderate"]}})]
}
