// Reads the files that a server's configuration names. No error quotes their content.
// The bot's own secrets are recognized by value, because a copy or a link would get past a list of names.

import { createSecureContext } from "node:tls";
import type { AuthConfig } from "../../core/config/auth.ts";
import { mebibyte, readLimited } from "../../core/files/read-limited.ts";
import { assertNotOwnSecret, type OwnSecrets } from "../../core/secrets/own-secrets.ts";
import { CredentialError } from "../cloud/index.ts";
import type { ClientCertificate } from "../https/get.ts";

export function readCertificates(file: string, serverName: string): string {
  try {
    return readLimited(file).toString();
  } catch (cause) {
    throw new Error(`${file}, the caFile of the ${serverName}, cannot be read.`, { cause });
  }
}

/** Throws `CredentialError` or `OwnSecretError`. */
export function readToken(file: string, ownSecrets: OwnSecrets): string {
  const token = readCredentialFile(file, "tokenFile", ownSecrets).trim();
  // The token must not be able to start another header.
  if (!/^[!-~]+$/.test(token)) throw new CredentialError(`its tokenFile ${file} is empty, or has more than a token`);
  return token;
}

/** Throws `CredentialError`, also during a rotation when only one of the two files is new. */
export function readClientCertificate(
  { certFile, keyFile }: NonNullable<AuthConfig["clientCertificate"]>,
  ownSecrets: OwnSecrets,
): ClientCertificate {
  const pair = {
    cert: readCredentialFile(certFile, "certFile", ownSecrets),
    key: readCredentialFile(keyFile, "keyFile", ownSecrets),
  };
  try {
    // Node treats an empty text as no certificate.
    if (pair.cert !== "" && pair.key !== "" && createSecureContext(pair)) return pair;
  } catch {
    // The message below says more than OpenSSL's.
  }
  throw new CredentialError(
    `${certFile} and ${keyFile} are not a certificate and its key, as PEM without a passphrase`,
  );
}

function readCredentialFile(file: string, key: string, ownSecrets: OwnSecrets): string {
  return assertNotOwnSecret(ownSecrets, { value: readText(file, key) }, `its ${key} ${file}`);
}

function readText(file: string, key: string): string {
  try {
    return readLimited(file, mebibyte).toString();
  } catch (error) {
    throw new CredentialError(`its ${key} ${file} cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
}
