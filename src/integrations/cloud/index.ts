// Credentials of AWS, Google Cloud and Azure. No other folder may ask a metadata service.
// Creating a signer or a token source loads no library and calls nobody; its first use does. No program is ever run.
export { type AwsIdentity, type AwsRequest, type AwsSigner, awsSigner } from "./aws-signer.ts";
export { type AzureIdentity, azureLoginIn, azureTokens } from "./azure.ts";
export { type EksIdentity, eksTokens } from "./eks.ts";
export { type GoogleIdentity, googleTokens } from "./google.ts";
export { CredentialError, type Expiring, type Renewing, renewing, type TokenSource } from "./renewing.ts";
