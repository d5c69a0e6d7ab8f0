// Tests that reads, writes and named queries judge a value under a secret-sounding key alike.
import assert from "node:assert/strict";
import { test } from "node:test";
import { findBrokenQueries } from "../../../../src/commands/databases/sql/named-check.ts";
import { isSamePolicy } from "../../../../src/config/approved-sections.ts";
import type { NamedQuery } from "../../../../src/core/named/query.ts";
import { isRefusal } from "../../../../src/core/refusal.ts";
import { redact } from "../../../../src/core/secrets/secrets.ts";
import type { SqlContext } from "../../../../src/core/sql/statements.ts";
import { chooseRedactors } from "../../../../src/features/databases/output/redactors.ts";
import { traceSources } from "../../../../src/integrations/postgres/columns/sources.ts";
import { sqlParser } from "../../../../src/integrations/postgres/statements/index.ts";
import { configWithDatabases } from "../../../support/databases.ts";

type ValuesByKey = Readonly<Record<string, readonly string[]>>;

const readable: ValuesByKey = {
  oauth_refresh_token: ["disabled", "ENABLED", "optional", "beta", "1", "25%", '"disabled"', '{"isEnabled": true}'],
  csrf_token: ["strict", "cookie"],
  smtp_password: ["disabled", "", "Password", "Passwort", "SMTP-Passwort", "Mot de passe SMTP"],
  "login.password": ["Password", "Password:", "Nenosiri", "mot de passe", "Пароль", "パスワード", "პაროლი", "PASSWORD"],
  "account.password": ["Hasło", "密码", "Ihr neues Passwort", "Your password needs 12 characters."],
  "login.forgot_password": [
    "Forgot you password?",
    "¿Olvidaste tu contraseña?",
    '{"en": "Forgot it?", "de": "Vergessen?"}',
  ],
  "errors.invalid_token": ["The link is too old.", "is not valid", "Ungültig", "链接已在24小时后过期。", "الرابط قديم"],
  "settings.api_key": ["API-Schlüssel", "API key", "clé API", "APIキー", "Klucz", "Your GitHub key for 2FA"],
  "password_reset.body": ['Hello {{name}},\n<a href="{url}">choose a new one</a> within 24h.'],
  "profile.password_strength": ["Too easy to guess"],
  "oauth.client_secret": ["Client secret"],
  "errors.expired_token": ["Ungültig!", "Token invalid (code 40101)", "This link works for 1440 minutes"],
  api_key: ["API-Schlüssel", "Your API Key"],
};

const random = ["k8Tq2xVb9mWz4Lr7", "qHxTzKpWmRvBnLcD", "Xkqzmwpfhrtbvndl", "4f2a9c1e-8b7d-4a5f-9e3d-2c1b0a9f8e7d"];
const weak = [
  "hunter2",
  "letmein",
  "P@ssword",
  "Password1",
  "Winter!",
  "Summer 2024",
  "123456",
  "correct horse battery",
];
const chosen = ["Sunshine", "Correct horse battery staple", "My dog has fleas.", "My secret password", "password"];

const secret: ValuesByKey = {
  smtp_password: [...random, ...weak, ...chosen, "default", "Passwort!", "Password 123", "abcd efgh ijkl mnop"],
  "mail.password": [...weak, ...chosen, "Geheimpasswort", '"hunter2"', '{"on": true, "value": "heron"}'],
  db_password_prod: [...weak, ...chosen],
  django_secret_key: chosen,
  wifi_password_guest: ["hunter2", "correct horse battery"],
  jwt_secret: [...weak, ...chosen, "Secret"],
  "login.password": [...random, ...weak],
  "settings.api_key": [
    ...random,
    ...weak,
    "ABCD-EFGH-IJKL",
    "ABCD EFGH IJKL",
    "test-api-key",
    '{"k8Tq2xVb9mWz": true}',
  ],
  "errors.invalid_token": [...random, "hunter2", "Use k8Tq2xVb9mWz4Lr7 instead."],
  "errors.db.password": ["swordfish", "correct horse battery"],
  api_key: ["Hkqa-Zmeu-Pvrt", "Xy#9k$Lm!2p @Qr", "Sunshine"],
  "sms.api_key": ["Correct Horse Battery Staple", "Xy#9k$Lm!2p @Qr"],
  ssh_private_key: ["Tiger lily moon"],
  secret_key_base: ["Keyboard cat"],
  admin_token: ["changeme"],
  wifi_password: ["Acme Guest Password 2024"],
  signing_secret: ["[12,45,99,3,77,21,8,64]"],
};

async function isRefused(text: string, context?: SqlContext): Promise<boolean> {
  const read = await sqlParser.readStatements(text, context);
  if (isRefusal(read)) assert.equal(read.code, "contains-credential", text);
  return isRefusal(read);
}

async function isHidden(text: string, row: Readonly<Record<string, string>>, values?: readonly string[]) {
  const withSources = await traceSources({ query: () => assert.fail("the database was asked") }, text, { values });
  const columns = withSources(Object.keys(row).map((name) => ({ name, typeOid: 25 })));
  const cells = Object.values(row);
  const redactor = chooseRedactors({ columns, rows: [cells] }, []).at(-1);
  return redactor?.(cells.at(-1) ?? "", cells).includes("[redacted") === true;
}

const isWrite = (way: string): boolean => way === "update" || way === "insert";

/** What release 0.3.0 refused to write. */
function isAssignedSecret(key: string, value: string): boolean {
  const assignment = `SET ${key} = '${value}'`;
  return redact(assignment) !== assignment;
}

/** Lists each way in which a value is judged otherwise than expected. */
async function listMisjudged(table: ValuesByKey, expected: "secret" | "readable"): Promise<readonly string[]> {
  const wrong: string[] = [];
  for (const [key, value] of Object.entries(table).flatMap(([name, all]) => all.map((one) => [name, one] as const))) {
    const answers = {
      update: await isRefused(`UPDATE s SET value = $$${value}$$ WHERE name = '${key}'`),
      insert: await isRefused(`INSERT INTO s (key, value) VALUES ('${key}', $$${value}$$)`),
      row: await isHidden("TABLE s", { key, value }),
      alias: await isHidden(`SELECT value AS text FROM s WHERE key = '${key}'`, { text: value }),
      boundRead: await isHidden("SELECT value FROM s WHERE key = $1", { value }, [key]),
    };
    const isExpected = (way: string) => expected === "secret" && (!isWrite(way) || isAssignedSecret(key, value));
    const ways = Object.entries(answers).flatMap(([way, isSecret]) => (isSecret === isExpected(way) ? [] : way));
    if (ways.length > 0) wrong.push(`${key} = ${value}: ${ways.join()}`);
  }
  return wrong;
}

test("a switch's word or a text for people is written and shown under any key that fits it", async () => {
  assert.deepEqual(await listMisjudged(readable, "readable"), []);
});

test("a random value, a weak password and a passphrase are hidden, and refused where an assignment would be", async () => {
  assert.deepEqual(await listMisjudged(secret, "secret"), []);
});

test("a write that release 0.3.0 took is not refused", async () => {
  const taken = { password_strength: "very weak", csrf_token: "double-submit", db_secret: "prod-db-login" };
  for (const [key, value] of Object.entries(taken))
    assert.ok(!(await isRefused(`UPDATE s SET value = '${value}' WHERE name = '${key}'`)), key);
});

test("a column that is itself called password takes no text, also in a listed table", async () => {
  const entry = { tablesWithoutSecrets: ["s"] };
  for (const password of ["hunter2", "Correct horse battery staple", "Sunshine"]) {
    assert.ok(await isRefused(`INSERT INTO s (password) VALUES ('${password}')`, { entry }), password);
    assert.ok(await isHidden("TABLE s", { password }), password);
  }
});

test("a row's own key counts before the condition's pattern, unless it may be of another row", async () => {
  const row = { key: "errors.invalid_token", value: "Sunshine" };
  assert.ok(!(await isHidden("SELECT key, value FROM s WHERE key LIKE '%password'", row)));
  for (const text of [
    "SELECT a.key, b.value FROM s a, s b WHERE b.key = 'smtp_password'",
    "SELECT 'errors.invalid_token' AS key, value FROM s WHERE key = 'smtp_password'",
    "SELECT key, value FROM s WHERE name = 'smtp_password'",
  ])
    assert.ok(await isHidden(text, row), text);

  const withSpace = { key: "SMTP password", value: "heron" };
  assert.ok(await isHidden("SELECT key, value FROM s WHERE key ILIKE '%password%'", withSpace));
});

const logins = { read: { user: "reader" }, write: { user: "writer" } };
const app = { name: "app", url: "postgres://localhost/app", environment: "production", tls: false, logins };
const listing = { ...app, tablesWithoutSecrets: ["Texts"] };

async function checkNamed(sql: string, ...entries: readonly object[]): Promise<string> {
  const { databases } = configWithDatabases(...entries);
  const names = databases.map(({ name }) => name);
  const query: NamedQuery = {
    name: "q",
    description: "",
    databases: names,
    sql,
    parameters: [],
    kind: "write",
    maxRows: 1,
    version: "1",
  };
  const broken = await findBrokenQueries({ databases, namedQueries: [query] }, sqlParser);
  return broken.map(({ why }) => why).join();
}

test("the configuration's check takes a switch, and a doubtful value only if each database lists the table", async () => {
  assert.equal(await checkNamed("UPDATE flags SET value = 'disabled' WHERE name = 'oauth_refresh_token'", app), "");

  const doubtful = "UPDATE texts SET value = 'Losung' WHERE key = 'smtp_password'";
  assert.match(await checkNamed(doubtful, app), /is refused.*“tablesWithoutSecrets”/);
  assert.equal(await checkNamed(doubtful, listing), "");
  assert.match(await checkNamed(doubtful, listing, { ...app, name: "other" }), /is refused/);
  assert.match(await checkNamed(doubtful.replace("texts", "vault.texts"), listing), /is refused/);
});

test("listing a table needs approval, and a name that is no table's is an error", () => {
  assert.ok(!isSamePolicy(configWithDatabases(app), configWithDatabases(listing)));
  assert.throws(() => configWithDatabases({ ...app, tablesWithoutSecrets: ["a.b.c"] }), /is not \[SCHEMA\.\]TABLE/);
});
