package dev.likewise.node;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.likewise.common.HostPort.ListenException;
import dev.likewise.common.HttpProxy;
import dev.likewise.common.ProtectedFiles;
import dev.likewise.node.Node.StartException;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.gateway.LinkPool;
import dev.likewise.node.http.auth.Auth;
import dev.likewise.node.http.server.Tls;
import dev.likewise.node.runtime.disk.DataHome;
import dev.likewise.node.runtime.disk.DiskException;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.runtime.peer.PeerSettings;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.security.TlsKeyPair;
import dev.likewise.node.service.FilterHook;
import dev.likewise.node.telemetry.Tracing;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds out whether a node or gateway can start, with the readers that its components use. No method binds a port or
 * writes a file, so all are safe while the process is running. They block.
 */
public final class Preflight {
    private Preflight() {}

    /**
     * Checks the keys, certificates, addresses and data directory of a node, but not whether they are in use.
     *
     * @return the {@link #warnings(NodeConfig)}, expiring certificates, and why the identity provider's saved keys
     *     cannot be refreshed
     * @throws StartException as {@link Node#start} would, or if the node would not be ready for its users' tokens
     */
    public static List<String> check(NodeConfig config) {
        List<String> warnings = checkFiles(config);
        try {
            new DataHome(config).check();
            return requireReady(warnings, Auth.probe(config.api(), Optional.of(config.data())));
        } catch (DiskException | IOException e) {
            throw new StartException(e.getMessage(), e);
        }
    }

    /** Like {@link #check(NodeConfig)}, for a new cluster, whose identity provider need not be running yet. */
    public static List<String> checkSettings(NodeConfig config) {
        List<String> warnings = checkFiles(config);
        try {
            Auth.Probe probe = Auth.probe(config.api(), Optional.empty());
            warnings.addAll(probe.warnings());
            probe.notReady().ifPresent(warnings::add);
            return warnings;
        } catch (IOException e) {
            throw new StartException(e.getMessage(), e);
        }
    }

    private static List<String> checkFiles(NodeConfig config) {
        requireKeys(config);
        try {
            requireLocal(config.api().ports());
            requireLocal("gossip", config.settings().node().gossip());
            List<String> warnings = new ArrayList<>(warnings(config));
            ApiSettings.TlsSettings tls = config.api().tls();
            for (Optional<TlsFiles> files : List.of(
                    tls.http(), tls.admin(), config.settings().gossipTls().files())) {
                if (files.isPresent()) {
                    TlsKeyPair.read(files.get())
                            .term()
                            .warning(Clock.systemUTC().instant())
                            .ifPresent(warnings::add);
                }
            }
            return warnings;
        } catch (IOException e) {
            throw new StartException(e.getMessage(), e);
        }
    }

    /** Like {@link #check(NodeConfig)}, but throws as {@link Gateway#start} would. */
    public static List<String> check(GatewayConfig config) throws IOException {
        config.requireCells();
        requireKeys(config.api(), Optional.empty());
        LinkPool.requireUsableFiles(config.cells());
        requireLocal(config.api().ports());
        return requireReady(warnings(config), Auth.probe(config.api(), Optional.empty()));
    }

    private static List<String> requireReady(List<String> warnings, Auth.Probe probe) throws IOException {
        if (probe.notReady().isPresent()) {
            throw new IOException(probe.notReady().get());
        }
        return Stream.of(warnings, probe.warnings(), Tracing.probe())
                .flatMap(List::stream)
                .toList();
    }

    /** Runs first at startup, so that a mistyped file name does not leave a store behind. */
    static void requireKeys(NodeConfig config) {
        try {
            requireKeys(config.api(), Optional.of(config.data()));
            PeerLinks.requireUsableTlsFiles(PeerSettings.of(config));
        } catch (IOException e) {
            throw new StartException(e.getMessage(), e);
        }
    }

    /** @param data the data directory of a node */
    static void requireKeys(ApiSettings api, Optional<Path> data) throws IOException {
        HttpProxy.allowCredentialsForTunnels();
        Auth.requireReadable(api.auth(), data);
        FilterHook.validate(api.comments());
        for (Optional<TlsFiles> tls : List.of(api.tls().http(), api.tls().admin())) {
            if (tls.isPresent()) {
                Tls.requireUsable(tls.get());
            }
        }
    }

    private static void requireLocal(ApiSettings.PortSettings ports) throws IOException {
        requireLocal("http", ports.http());
        requireLocal("admin", ports.admin());
        if (ports.redis().isPresent()) {
            requireLocal("redis", ports.redis().get());
        }
    }

    private static void requireLocal(String setting, InetSocketAddress address) throws IOException {
        InetAddress host = address.getAddress();
        if (!host.isAnyLocalAddress() && !host.isLoopbackAddress() && NetworkInterface.getByInetAddress(host) == null) {
            throw new ListenException(setting, address, new BindException("Cannot assign requested address"));
        }
    }

    /** Returns the problems of this machine that a node's health does not cover, each with its remedy. */
    public static List<String> warnings(NodeConfig config) {
        int files = config.api().limits().connectionsMax() + StoreSettings.OPEN_FILES_MAX;
        return withDisclosedSecrets(
                config.effective(),
                List.of(tooFewFiles(files), volatileDisk(config.data().toAbsolutePath()), unknownUrl(config)));
    }

    private static List<String> withDisclosedSecrets(Map<String, String> settings, List<Optional<String>> warnings) {
        Stream<Optional<String>> disclosed = settings.entrySet().stream()
                .filter(setting -> setting.getKey().matches(".*-(key|secret|token)-file"))
                .map(setting -> ProtectedFiles.disclosure(Path.of(setting.getValue()))
                        .map(issue -> setting.getKey() + ": '" + setting.getValue() + "' " + issue));
        return Stream.concat(warnings.stream(), disclosed)
                .flatMap(Optional::stream)
                .toList();
    }

    /** Like {@link #warnings(NodeConfig)}, for a gateway. */
    public static List<String> warnings(GatewayConfig config) {
        Optional<String> noKeyCache = config.api()
                .auth()
                .jwt()
                .filter(jwt ->
                        jwt.providerSetting().isPresent() && jwt.cacheFile().isEmpty())
                .map(jwt -> "If this gateway restarts during an outage of the identity provider, it is not ready until"
                        + " that ends: set jwt-cache-file to a file in a writable directory");
        return withDisclosedSecrets(
                config.effective(), List.of(tooFewFiles(config.api().limits().connectionsMax()), noKeyCache));
    }

    private static Optional<String> unknownUrl(NodeConfig config) {
        try {
            if (config.publicUrl(config.api().ports().http()).isPresent()) {
                return Optional.empty();
            }
            return Optional.of("The public certificate does not say which host belongs to the region " + config.region()
                    + ", so clients cannot discover this node: set advertise-http to the region's own URL, like https://"
                    + config.region() + ".likes.example");
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static Optional<String> tooFewFiles(int needed) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < needed) {
            return Optional.of("This process may open " + system.getMaxFileDescriptorCount() + " files, but needs "
                    + needed + " at connections-max: raise the limit, for example with LimitNOFILE=" + 2 * needed
                    + " in its systemd unit");
        }
        return Optional.empty();
    }

    private static Optional<String> volatileDisk(Path dir) {
        try {
            return Optional.of(Files.getFileStore(dir).type())
                    .filter(Set.of("tmpfs", "ramfs")::contains)
                    .map(type -> dir + " is in memory (" + type
                            + "), so a reboot loses this node's data: set data to a directory on a disk");
        } catch (IOException e) {
            // The directory may not exist yet.
            return Optional.ofNullable(dir.getParent()).flatMap(Preflight::volatileDisk);
        }
    }
}
