# Sign-in with the realm of realm.json; see docs/sign-in-and-teams.md.
# There is only one object of settings: if you have one, add `sign_in` to it.
teams:
  - {name: shop, names: [shop.example.com]}

settings:
  - name: global
    sign_in:
      issuer: https://login.example.com/realms/company
      title: Keycloak
      client_id: trunkline
      client_secret: replace-with-the-client-secret
      console_urls: [https://gtm.example.com]
      groups:
        - {group: /dns-admins, role: admin}
        - {group: /shop-developers, role: operator, team: shop}
        - {group: /staff, role: viewer}
