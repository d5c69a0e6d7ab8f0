// Draws secrets from PROPERTY_SEED, and plants them in a workload, its ConfigMap, its logs and a table.
import { createHash } from "node:crypto";

const seed = process.env.PROPERTY_SEED ?? "1";
const draw = (name) => createHash("sha256").update(`${seed} ${name}`).digest();
const letters = (name) => `R7${draw(name).toString("base64url").replaceAll(/[_-]/g, "").slice(0, 18)}k`;

/** Nobody may see these, and no file may hold them. */
export const secrets = {
  password: letters("password"),
  inUrl: letters("url"),
  beforeHost: letters("host"),
  hex64: draw("hex64").toString("hex"),
  hex40: draw("hex40").toString("hex").slice(0, 40),
  nextPassword: letters("next password"),
  inConfigMap: letters("config map"),
  nextInConfigMap: letters("next config map"),
  inSecret: letters("secret"),
  inColumn: letters("column").toLowerCase(),
};

/** Engineers and approvers may see these, and nobody else. */
export const internalValues = {
  discount: `discount of ${draw("discount").readUInt16BE()} for partners`,
  nextDiscount: `discount of ${draw("next discount").readUInt16BE()} for resellers`,
  customer: `customer${draw("customer").readUInt16BE()}@mail.example`,
};

const metadata = { name: "billing", namespace: "shop" };

/** Version 1 or 2 of an app. */
export function billingApp(version) {
  const [password, token, discount] =
    version === 1
      ? [secrets.password, secrets.inConfigMap, internalValues.discount]
      : [secrets.nextPassword, secrets.nextInConfigMap, internalValues.nextDiscount];
  // The bot refuses a manifest with a password in an address, so only the first version has those.
  const addresses = version === 1 && {
    DB_URL: `postgres://billing:${secrets.inUrl}@db:5432/billing`,
    RELAY: `billing:${secrets.beforeHost}@relay.example:25`,
  };
  const env = { DB_PASSWORD: password, ...addresses, CALLBACK_MAC: secrets.hex64, COOKIE_SEED: secrets.hex40 };
  const container = {
    name: "app",
    image: `registry.example/billing:v${version}`,
    env: Object.entries(env).map(([name, value]) => ({ name, value })),
    envFrom: [{ configMapRef: { name: "billing" } }],
  };
  const labels = { app: "billing" };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  return [
    { apiVersion: "v1", kind: "ConfigMap", metadata, data: { API_TOKEN: token, OFFER: discount } },
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata,
      type: "Opaque",
      data: { key: btoa(`${secrets.inSecret}${version}`) },
    },
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { replicas: 2, selector: { matchLabels: labels }, template },
    },
  ];
}

/** No name and no shape marks the values in these lines. */
export const billingLog = [
  `ERROR login as billing with ${secrets.password} was refused`,
  `ERROR settings are {db 5432 ${secrets.inUrl} ${secrets.hex40}}`,
  `ERROR relay answered 535 to ${secrets.beforeHost}, signed by ${secrets.hex64}`,
];

export const ordersTable = `
  CREATE TABLE orders (
    id int PRIMARY KEY, status text, email text, card text,
    card_in_lower_case text GENERATED ALWAYS AS (lower(card)) STORED
  );
  INSERT INTO orders (id, status, email, card) VALUES
    (1042, 'open', 'somebody@mail.example', '${secrets.inColumn}'),
    (1043, 'open', '${internalValues.customer}', '${secrets.inColumn}')`;
