import { ActionIcon, Autocomplete, Button, Popover, Stack, Text } from "@mantine/core";
import { useMutation } from "@tanstack/react-query";
import { Globe, LogOut, User } from "lucide-react";
import { signOut, type Session } from "../api/session";
import { connection } from "../api/transport";
import { Failure } from "../components/Loaded";

/** Any region can be typed: it exists once it has a resource. */
export function RegionChooser({ session }: { session: Session }) {
    function choose(region: string): void {
        location.assign(`/console/?${new URLSearchParams({ region: region.trim() })}`);
    }
    return (
        <form
            onSubmit={(event) => {
                event.preventDefault();
                choose(String(new FormData(event.currentTarget).get("region")));
            }}
        >
            <Autocomplete
                aria-label="Region"
                name="region"
                required
                pattern=" *[a-z][a-z0-9\-]* *"
                title="A region such as eu-west-1"
                w={140}
                size="xs"
                leftSection={<Globe />}
                defaultValue={session.region}
                data={session.regions}
                filter={({ options }) => options}
                onOptionSubmit={choose}
            />
        </form>
    );
}

export function Account({ session }: { session: Session }) {
    const leave = useMutation({
        mutationFn: signOut,
        onSuccess: () => connection.dispatchEvent(new Event("signed-out")),
    });
    return (
        <>
            <Text size="sm" visibleFrom="sm" maw={200} truncate>
                {session.principal.split(/[:/]/).at(-1)}
            </Text>
            <Popover position="bottom-end" width={300} shadow="md" trapFocus returnFocus>
                <Popover.Target>
                    <ActionIcon variant="default" size="lg" aria-label="Account">
                        <User />
                    </ActionIcon>
                </Popover.Target>
                <Popover.Dropdown>
                    <Stack gap="xs">
                        <Text size="sm" className="break">
                            {session.principal}
                        </Text>
                        {leave.error && <Failure error={leave.error} />}
                        {session.signedIn ? (
                            <Button
                                variant="default"
                                leftSection={<LogOut />}
                                loading={leave.isPending}
                                onClick={() => leave.mutate()}
                            >
                                Sign out
                            </Button>
                        ) : (
                            <Text size="sm" c="dimmed">
                                This installation needs no sign-in.
                            </Text>
                        )}
                    </Stack>
                </Popover.Dropdown>
            </Popover>
        </>
    );
}
