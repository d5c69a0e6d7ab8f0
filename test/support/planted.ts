// Builds objects with a marked password in each place where people keep one.
import type { JsonObject } from "../../src/core/json/json.ts";

/** It has no shape of its own: only its place shows that it is a secret. */
export const marker = "Qz7plantedX4";

/** Only the rules for logs find this one, so it must be hidden where the text enters the bot. */
export const loggedSecret = `{Password:${marker}-wide}`;

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/** Fields of a container. */
export function containerWith(pw: string): JsonObject {
  return {
    env: [
      { name: "PGPASSWORD", value: `${pw}-env` },
      { name: "JAVA_OPTS", value: `-Xmx1g -Ddb.password=${pw}-java -Ddb.port=1` },
      { name: "CACHE", value: `redis://:${pw}-url@cache:6379` },
    ],
    command: ["sh", "-c", `load --password ${pw}-shell && API_TOKEN='${pw}-variable x' report`],
    args: ["--password", `${pw}-argument`, `--token=${pw}-flag and ${pw}-more`],
    livenessProbe: { httpGet: { path: "/", port: 80, httpHeaders: [{ name: "X-Api-Key", value: `${pw}-header` }] } },
  };
}

export function annotationsWith(pw: string): JsonObject {
  const applied = { apiVersion: "v1", kind: "Pod", spec: { env: [{ name: "DB_PASS", value: `${pw}-applied` }] } };
  return { [lastApplied]: JSON.stringify(applied), "acme.example/api-token": `${pw}-annotation` };
}

/** A ConfigMap's data. */
export function filesWith(pw: string): Readonly<Record<string, string>> {
  return {
    SMTP_PASS: `${pw}-data`,
    "app.ini": `[db]\nuser = shop\npassword = ${pw}-ini and ${pw}-more\n`,
    "app.properties": `db.password=${pw}-properties\ndb.secret:${pw}-colon\n`,
    "app.yaml": `db:\n  password: ${pw}-yaml\n  token: |\n    ${pw}-block\ncredentials:\n  prod: ${pw}-nested\n`,
    "pod.yaml": `env:\n- name: DB_PASSWORD\n  value: ${pw}-pair\nargs:\n- --password\n- ${pw}-item\n`,
    "app.json": `{"clientSecret":"${pw}-json","args":["--token","${pw}-list"],"apiKeys":["${pw}-keys"]}`,
    "site.xml": `<name>fs.s3a.secret.key</name>\n<value>${pw}-hadoop</value>\n<password>${pw}-xml</password>`,
    "redis.conf": `port 6379\nrequirepass ${pw}-redis\n`,
    "run.sh": `export AWS_SECRET=${pw}-export\nmysql -u a -p${pw}-mysql\ncurl -u a:${pw}-curl -H "Authorization: Token ${pw}-scheme" host\n`,
    jdbc: `jdbc:postgresql://db/shop?user=shop&password=${pw}-jdbc&ssl=true`,
    oracle: `jdbc:oracle:thin:shop/${pw}-oracle@db:1521/shop`,
    mssql: `jdbc:sqlserver://db;user=shop;password=${pw}-mssql;encrypt=true`,
    git: `https://${pw}-as-the-user@git.example/shop.git`,
  };
}

/** Fields of a SparkApplication's spec. */
export function sparkWith(pw: string): JsonObject {
  return {
    sparkConf: { "spark.hadoop.fs.s3a.secret.key": `${pw}-spark`, "spark.ssl.keyPassword": `${pw}-ssl` },
    hadoopConf: { "fs.azure.account.key.shop.dfs.core.windows.net": `${pw}-azure` },
    arguments: ["--password", `${pw}-argument`, "--conf", `spark.db.password=${pw}-conf`],
  };
}

export function helmValuesWith(pw: string): JsonObject {
  return {
    auth: { password: `${pw}-values` },
    encryptionKey: `${pw}-key`,
    tls: { key: `${pw}-tls` },
    secretEnv: { ANYTHING: `${pw}-below` },
    config: `[db]\npassword = ${pw}-lines\n`,
  };
}

/** `spec.source.helm` of an Argo CD Application. */
export function argoHelmWith(pw: string): JsonObject {
  return {
    valuesObject: helmValuesWith(pw),
    parameters: [{ name: "auth.token", value: `${pw}-parameter` }],
    values: `auth:\n  password: "${pw}-text"\n`,
  };
}

/** Each place by itself. */
export function placesOf(pw: string): Readonly<Record<string, JsonObject>> {
  const all = [containerWith, annotationsWith, filesWith, sparkWith, helmValuesWith, argoHelmWith];
  return Object.fromEntries(all.flatMap((make) => Object.entries(make(pw)).map(([key, one]) => [key, { [key]: one }])));
}
