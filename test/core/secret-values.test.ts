// Tests which values count as credentials when people set them, and which ordinary settings stay possible.

import assert from "node:assert/strict";
import { test } from "node:test";
import { checkNoSecretValues } from "../../src/core/secrets/secret-values.ts";
import { canSpell } from "../../src/core/verbs/key-values.ts";

function check(setting: string) {
  const [key = "", ...value] = setting.split("=");
  return checkNoSecretValues([{ key, value: value.join("=") }]);
}

const pem = ["-----BEGIN", "PRIVATE KEY-----\nquince"].join(" ");

test("Guarantee (secrets): a value that looks like a credential, or has the name of one, is refused without being repeated", () => {
  const missed = [
    ..."DB_PASSWORD PGPASSWORD apiKey api-key DB_PASS MYSQL_PWD GITHUB_TOKEN JWT_SECRET spring.datasource.password SECRET_KEY_BASE ENCRYPTION_KEY DB_PASSWORD_PROD DB_PASSWORD_2 password.txt AWS_SECRET_ACCESS_KEY"
      .split(" ")
      .map((key) => `${key}=quince`),
    "DB_PASSWORD=1234",
    "STRIPE_KEY=quince81Hx02",
    "HASH_SALT=quince81Hx02",
    "WEBHOOK_URL=https://hooks.example.com/quince81Hx02",
    "URL=postgres://app:quince@db/app",
    "URL=redis://:quince@cache:6379",
    "URL=postgres://$(USER):quince@db/app",
    "URL=https://api.example.com/?a=1&token=quince",
    "DSN=app:quince@tcp(db:3306)/app",
    "CONN=Server=db;User Id=app;Password=quince;",
    "JAVA_OPTS=-Xmx1g -Ddb.password=quince",
    "ARGS=--user app --password quince",
    "CMD=mysql -uapp -pquince",
    `A=ghp_${"quince".repeat(6)}`,
    "A=eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxIn0.quince",
    `A=${pem}`,
    `A=${Buffer.from(pem).toString("base64")}`,
    'app.json={"db": {"host": "db", "password": "quince"}}',
    "app.yaml=db:\n  host: db\n  password: quince\n",
    "app.yaml=env:\n- name: API_TOKEN\n  value: quince\n",
    "app.yaml=credentials:\n  shop: quince81Hx02quince81\n",
    "app.properties=db.host=db\r\ndb.password = quince\r\n",
    "redis.conf=port 6379\nrequirepass quince\n",
    "site.xml=<db><password>quince</password></db>",
  ].filter((setting) => {
    const refusal = check(setting);
    assert.doesNotMatch(JSON.stringify(refusal), /quince/);
    return !refusal?.hint.includes("--from secret/NAME --keys KEY");
  });
  assert.deepEqual(missed, []);
  assert.match(
    check("app.yaml=a: 1\nb:\n  token: quince\n")?.message ?? "",
    /token in line 3 of the value of app.yaml/,
  );
});

test("settings about credentials, references to them and removals stay possible", () => {
  const refused = [
    ..."TOKEN_TTL=300 PASSWORD_MIN_LENGTH=8 SECRET_NAME=db TLS_KEY_FILE=/x AUTH_ENABLED=true KEY=VALUE".split(" "),
    ..."MAX_TOKENS=4096 NUM_TOKENS=10 REQUIRE_PASSWORD=1 ALLOW_EMPTY_PASSWORD=yes PASSWORD_HASHER=argon2id".split(" "),
    ..."TOKEN_HEADER=X-Auth-Token AUTH=oidc CACHE_KEY_PREFIX=v2 ROUTING_KEY=orders.created SORT_KEY=createdAt".split(
      " ",
    ),
    ..."DB_PASSWORD= DB_PASSWORD=$(FROM_SECRET) DB_PASSWORD_FILE=/run/secrets/db ACCESS_TOKEN_EXPIRES_IN=15m".split(
      " ",
    ),
    ..."DATABASE_URL=postgres://db.shop.svc:5432/app URL=postgres://app:$(PW)@db/app URL=ssh://git@host/a".split(" "),
    ..."BYPASS=cache SESSION_COOKIE=sid KEYCLOAK_REALM=shop TOKENIZER=bert AUTHOR=ana GIT_SHA=9f8e7d6c5b4a3f2e1d0c".split(
      " ",
    ),
    `IMAGE=docker://app:1.2@sha256:${"a1".repeat(32)}`,
    "NOTE=Your password expired. Bearer authentication is needed.",
    `auth.yaml=auth:\n  provider: oidc\n  clientId: shop-web\n  password: \${DB_PASSWORD}\n  tokenTtl: 5m\n`,
    "secrets.properties=secret.name=db\ncache.key=orders\n",
    "nginx.conf=location / {\n  proxy_pass http://api:8080;\n  ssl_certificate_key /etc/tls/tls.key;\n}\n",
    'app.json={"key": "orders", "secretName": "db", "maxTokens": 100}',
  ].filter((setting) => check(setting) !== null);
  assert.deepEqual(refused, []);
  assert.equal(checkNoSecretValues([{ key: "DB_PASSWORD", value: null }]), null);
});

test("no command spells a value that would be refused, or that redaction would alter", () => {
  const spelled = ["LEVEL=debug", "DB_PASSWORD=quince", "USE_TOKEN=1"].map((setting) => {
    const [key = "", value = ""] = setting.split("=");
    return canSpell([{ key, value }]);
  });
  assert.deepEqual(spelled, [true, false, false]);
});
