// Provides credentials for AWS, Google Cloud and Azure.
// No other folder may call a metadata service. Creating a signer or a token source loads no library and makes no call
// until its first use. No program is ever run.
export { type AwsSigner, awsSigner } from "./aws-signer.ts";
export { azureTokens, detectAzureLogin } from "./azure.ts";
export { databaseTokens } from "./database-tokens.ts";
export { eksTokens } from "./eks.ts";
export { googleTokens } from "./google.ts";
export { CredentialError, createRenewingCache, type ExpiringValue, type TokenSource } from "./renewing.ts";
