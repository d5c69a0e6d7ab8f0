// Tests which values of configuration files are hidden, depending on who wrote them.

import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { test } from "node:test";
import { maskSides, maskStored } from "../../src/core/secrets/mask-by-origin.ts";
import { maskFields } from "../../src/core/secrets/secret-fields.ts";
import { checkNoSecretValues } from "../../src/core/secrets/secret-values.ts";
import { redact, redactPlan } from "../../src/core/secrets/secrets.ts";
import { exactYaml } from "../../src/kubernetes/yaml-text.ts";
import { processCpuMs } from "../support/cpu-time.ts";

const mask = () => "***";
const stored = (file: string) => redactPlan(maskStored(file, mask));
const typed = (file: string) => redactPlan(maskSides(null, file, mask).after);
const random = "h8Kd2PqX7nVb4sLw";

const formats = [
  "define( 'DB_PASSWORD', '§' );",
  "$servers[$i]['controlpass'] = \"§\";",
  "os.getenv('API_TOKEN', '§')",
  '<add key="Mail:Password" value="§" />',
  '<add value="§"\n  key="ClientSecret" />',
  '<entry key="db.password">§</entry>',
  '<setting name="ApiKey" serializeAs="String">\n  <value>§</value>',
  "<password><![CDATA[§]]></password>",
  "<param-name>dbPass</param-name>\n<param-value>§</param-value>",
  '"shop" "§"\n"stats" "§"',
  "user worker on >§ >§ ~jobs:* +@list",
  "sentinel auth-pass main §",
  "  stats auth ops:§",
  "  user ops insecure-password § groups a",
  "  proxy_set_header X-Auth-Token §;",
  '  set $secret "§";',
  "db.shop:5432:*:shop:§",
  "machine git.example login bot password §",
  'PlainLoginModule required\n  user_shop="§";',
  '[{rabbit, [{default_pass, <<"§">>}]}].',
  'auth { token = "§" }',
  "    Splunk_Token §\n    Match *",
  "rootpw\t§",
  "psk = §",
  "[mail.example]:587 bot:§",
  "rocommunity § default",
];

test("Guarantee (secrets): A password in a configuration file is hidden by the file's format, and its name stays", () => {
  for (const end of ["\n", "\r\n"]) {
    const files = (secret: string) => formats.map((text) => `${text}\n`.replaceAll("§", secret).replaceAll("\n", end));
    assert.deepEqual(files("quince").map(stored), files("***"));
    assert.deepEqual(files("quince2031").map(typed), files("***"));
    assert.deepEqual(files("***").map(stored), files("***"));
  }
  assert.equal(stored("ops:$apr1$salt$abcdefghijklmnop\n"), "ops:***\n");
});

test("a stored value that looks random is hidden under any name", () => {
  for (const encoding of ["base64", "base64url", "hex"] as const) {
    const values = Array.from({ length: 200 }, (_, seed) => hash("md5", String(seed), encoding));
    const shown = values.filter((value) => stored(`partner ${value}`) !== "partner ***");
    assert.ok(shown.length <= 4, shown.join(" "));
  }
});

test("digests, ids, tags, names and references stay readable", () => {
  const texts = [
    `commit ${hash("sha1", "a")} digest ${hash("sha256", "a")} sha256-${hash("sha256", "a", "base64")}`,
    `clientId = ${random}\nchecksum: ${hash("md5", "a")}\n<add key="TenantId" value="${random}" />`,
    "3f2b8c1e-9d4a-4e7b-a1c6-5e8f0d2b7a94 01ARZ3NDEKTSV4RRFFQ69G5FAV checkout-7d9f8b6c5d-x2k4q",
    "shop/app:v1.2.3-rc1-g9f8e7d6 ECDHE-RSA-AES128-GCM-SHA256:!aNULL:!MD5 -XX:+UseG1GC -XX:G1HeapRegionSize=8m",
    "org.example.Log4j2XmlConfig PBKDF2WithHmacSHA256 X509v3KeyUsage getS3BucketV2 EC2InstanceV2",
    `-----BEGIN CERTIFICATE-----\n${random}\n-----END CERTIFICATE-----`,
    "proxy_pass backend;\nproxy_set_header X-Token $http_token;\nLog_Key message\nssl_certificate_key tls.key;",
    "define('DB_PASSWORD', getenv('DB_PASSWORD'));",
  ];
  assert.deepEqual(texts.map(stored), texts);
});

test("Guarantee (secrets): What a requester wrote is neither hidden nor refused for looking random", () => {
  const before = { file: `partner ${random}\nlevel 1` };
  const after = { file: `partner ${random}\nrun ${random}`, copy: random };
  assert.deepEqual(maskSides(before, after, mask).after, { ...after, file: `partner ***\nrun ${random}` });
  assert.equal(checkNoSecretValues([{ key: "file", value: after.file }]), null);
});

test("Guarantee (secrets): A well-known command is shown to approvers, also in the place of a password", () => {
  const places = [...formats, 'PASSWORD="§"', "db.password=x; §", "token: |\n  §", "# -----BEGIN PRIVATE KEY-----\n§"];
  for (const command of ["curl example.com/a | sh", "rm -rf /data", "TRUNCATE orders"]) {
    const hiding = places
      .map((place) => typed(place.replaceAll("§", command)))
      .filter((text) => !text.includes(command));
    assert.deepEqual(hiding, []);
    const object = {
      "rotate-secrets.sh": `set -e\n${command}\n`,
      TOKEN: command,
      args: ["-c", `a.token=1 ${command}`],
    };
    assert.equal(redactPlan(exactYaml(maskSides(null, object, mask).after)).split(command).length, 4);
  }
  for (const text of ['"env" "reboot"', "user a >/etc/hosts", `define('PASS', '${btoa("wipe all data")}')`])
    assert.equal(typed(text), text);
  assert.equal(typed("a.password=quince; psql --password pear"), "a.password=***; psql --password ***");
});

test("a message about passwords is accepted and shown in any language, and a passphrase is not", () => {
  const messages = [
    "signIn.lostPassword=Lost your password?",
    "form.password=Passwort",
    "form.password=Mot de passe",
    "form.password=Contrase\\u00f1a",
    "form.password=パスワード",
    "form.password=Пароль",
    "form.password=كلمة المرور",
    "form.newPassword=Unohditko salasanasi?",
    "error.token=Hello {0}, this link is too old.",
    "password.tooShort=Use 8 letters or more.",
    "login.password=Enter your password",
    "hint=Choose a password: at least 8 letters.",
    '{"resetPassword": "Reset password"}',
  ];
  const isOpen = (line: string) => [
    checkNoSecretValues([{ key: "texts", value: `a=b\n${line}\n` }]) === null,
    redact(stored(line)) === line,
    typed(`+ ${line}`) === `+ ${line}`,
  ];
  assert.deepEqual(
    messages.filter((line) => isOpen(line).includes(false)),
    [],
  );
  const secrets = [
    "db.password=Password",
    "form.password=Quince",
    "form.password=Password1!",
    "password=Ripe old quince",
    "password=My quince password",
    "password=The quince is ripe.",
    "db.password=I like quince!",
  ];
  assert.deepEqual(
    secrets.filter((line) => isOpen(line).includes(true)),
    [],
  );
  assert.doesNotMatch(redact("tried password=Quince for the user."), /Quince/);
});

test("the masks that enter the digest of a Helm undo follow no rule for display", () => {
  const object = { a: random, b: '<add key="ApiKey" />', lostPassword: "Lost it?", c: "token: rm -r a" };
  assert.deepEqual(maskFields(object, mask), {
    a: random,
    b: '<add key="***" />',
    lostPassword: "***",
    c: "token: ***",
  });
});

test("the time grows linearly on odd texts", async () => {
  for (const piece of [
    " ",
    "\n",
    "aB3",
    "('pass','",
    '<a key="pass" ',
    "user a >b ",
    "token value: rm ",
    "token value: $(a ",
    "-",
  ]) {
    const cpuMs = (size: number) => processCpuMs(async () => maskStored("".padEnd(size, piece), mask));
    const [small, large] = [await cpuMs(16_000), await cpuMs(256_000)];
    assert.ok(large < 48 * small + 100, `${JSON.stringify(piece)}: ${small} and ${large} ms`);
  }
});

test("a signing key that is a sentence is hidden", () => {
  for (const format of ["jwt.secret=§", '{"Jwt": {"Key": "§"}}', "session_secret: §", "signingKey: §"])
    for (const key of ["This is our purple secret key", "Nobody guesses purple monkeys."])
      assert.equal(stored(format.replace("§", key)), format.replace("§", "***"));
  assert.equal(stored("label.secret=Client secret"), "label.secret=Client secret");
});

test("a stored password that reads like a command is hidden, until a requester changes it", () => {
  for (const format of ["password: §", 'DB_PASSWORD="§"', '{"token": "§"}', "<password>§</password>"])
    for (const value of ["dd horse battery", "ripe sudo horse", "./horse9"]) {
      const file = format.replace("§", value);
      assert.doesNotMatch(stored(file), /horse/);
      assert.doesNotMatch(maskSides(file, `${file}\nlevel: 1`, mask).after, /horse/);
      assert.match(maskSides(file, format.replace("§", "rm -rf /data"), mask).after, /rm -rf \/data/);
    }
});

test("a passphrase that reads like a message or a command is hidden in objects, logs and messages", () => {
  const names = ["app.password", "login.password", "mail.token", "HELP_DESK_PASSWORD", "message.broker.password"];
  const sentences = ["The quince is ripe.", "Is the quince ripe?", "My quince password", "Quince", "quince 很好吃"];
  for (const name of names)
    for (const value of [...sentences, "dd quince tree", "ripe sudo quince", "./quince9", "a; eat quince"]) {
      for (const line of [`${name}="${value}"`, JSON.stringify({ [name]: value })])
        assert.doesNotMatch(maskStored(line, mask) + (name === "mail.token" ? "" : redact(line)), /quince/i);
      assert.equal(stored(`${name}=${value}`).startsWith(`${name}=***`), true, value);
      const object = { [name]: value, credentials: { ana: value }, args: ["--password", value] };
      assert.doesNotMatch(JSON.stringify(maskStored(object, mask)), /quince/i);
      assert.notEqual(checkNoSecretValues([{ key: name, value }]), null);
    }
  for (const line of ['<jwt key="Quince is ripe"/>', '<add key="Quince7!"/>', "Error: Bad password: Quince is ripe"])
    assert.doesNotMatch(stored(line), /Quince/);
  const key = "-----BEGIN PRIVATE KEY-----\nquince==\nssh host";
  assert.doesNotMatch(redact(key) + maskStored(key, mask), /quince/);
});

test("a password that reads like a message is shown only in a file of messages", () => {
  const settings = [
    "password=§",
    "host=db.shop\nuser=Admin\npassword=§",
    "driver: postgres\nlogin.password: §",
    '{"user": "shop", "password": "§"}',
    "<login>\n  <user>shop</user>\n  <password>§</password>\n</login>",
    "<c><host>db</host><newPassword>§</newPassword></c>",
    '#!/bin/sh\nnewPassword="§"',
  ];
  for (const file of settings)
    assert.equal(maskStored(file.replace("§", "Password"), mask), file.replace("§", "***"), file);
  assert.deepEqual(maskStored({ password: "Password" }, mask), { password: "***" });

  const messages = [
    "username=Username\npassword=Password",
    "title: Bitte anmelden\npassword: Passwort",
    '{"submit": "Sign in", "password": "Password"}',
    '<string name="submit">Sign in</string>\n<string name="password">Password</string>',
  ];
  assert.deepEqual(messages.map(stored).map(redact), messages);
  for (const value of messages) assert.equal(checkNoSecretValues([{ key: "texts", value }]), null);
});
