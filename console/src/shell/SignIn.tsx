import { Alert, Button, Center, Code, Group, Paper, PasswordInput, Stack, Text, TextInput, Title } from "@mantine/core";
import { useForm } from "@mantine/form";
import { useDocumentTitle } from "@mantine/hooks";
import { useMutation } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { signIn } from "../api/session";

interface SignInProps {
    linkError: Promise<Error | undefined>;
    onSignedIn: () => Promise<unknown>;
}

export function SignIn({ linkError, onSignedIn }: SignInProps) {
    useDocumentTitle("Sign in · Gantry");
    const form = useForm({ initialValues: { accessKeyId: "", secretAccessKey: "", sessionToken: "" } });
    const [error, setError] = useState<Error>();
    useEffect(() => void linkError.then(setError), [linkError]);
    const submit = useMutation({ mutationFn: signIn, onSuccess: onSignedIn, onError: setError, gcTime: 0 });
    return (
        <Center component="main" mih="100vh" p="md">
            <Paper component="form" withBorder p="xl" w={420} onSubmit={form.onSubmit((key) => submit.mutate(key))}>
                <Stack>
                    <Group gap="xs">
                        <img src="/console/logo.svg" alt="" width={32} height={32} />
                        <Title order={1}>Sign in to Gantry</Title>
                    </Group>
                    {error && <Alert color="red">{error.message}</Alert>}
                    <TextInput
                        label="Access key ID"
                        autoComplete="username"
                        required
                        autoFocus
                        {...form.getInputProps("accessKeyId")}
                    />
                    <PasswordInput
                        label="Secret access key"
                        autoComplete="current-password"
                        required
                        {...form.getInputProps("secretAccessKey")}
                    />
                    {form.values.accessKeyId.trim().startsWith("ASIA") && (
                        <PasswordInput
                            label="Session token"
                            autoComplete="off"
                            required
                            {...form.getInputProps("sessionToken")}
                        />
                    )}
                    <Button type="submit" loading={submit.isPending}>
                        Sign in
                    </Button>
                    <Text size="sm" c="dimmed">
                        Or run <Code>gantry console</Code> and open the link that it prints.
                    </Text>
                </Stack>
            </Paper>
        </Center>
    );
}
