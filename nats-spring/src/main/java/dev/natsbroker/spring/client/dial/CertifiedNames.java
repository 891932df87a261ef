package dev.natsbroker.spring.client.dial;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * The hosts that a certificate was issued for. The JDK's own check takes only one expected name, and rejects names with an underscore.
 *
 * @param names the DNS names; as for HTTPS in the JDK, the common name if there are none
 */
record CertifiedNames(List<String> names, List<String> addresses) {
    private static final Integer DNS_NAME = 2;
    private static final Integer IP_ADDRESS = 7;
    private static final Pattern IPV4 = Pattern.compile("(?:(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)(?:\\.(?=\\d)|$)){4}");

    static CertifiedNames of(X509Certificate certificate) throws CertificateParsingException {
        List<String> names = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        for (List<?> entry : alternatives == null ? List.<List<?>>of() : alternatives) {
            if (DNS_NAME.equals(entry.get(0))) {
                names.add(String.valueOf(entry.get(1)));
            } else if (IP_ADDRESS.equals(entry.get(0))) {
                addresses.add(String.valueOf(entry.get(1)));
            }
        }
        return new CertifiedNames(names.isEmpty() ? commonName(certificate) : names, addresses);
    }

    private static List<String> commonName(X509Certificate certificate) throws CertificateParsingException {
        try {
            List<String> last = List.of();
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN") && part.getValue() instanceof String name) {
                    last = List.of(name);
                }
            }
            return last;
        } catch (InvalidNameException e) {
            throw new CertificateParsingException(e);
        }
    }

    /** Whether the host of a URL is an IP address. */
    static boolean isAddress(String host) {
        return host.contains(":") || IPV4.matcher(host).matches();
    }

    /** A name in lower case and without its final dot. */
    static String canonical(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }

    boolean includes(String host) {
        return isAddress(host)
                ? addresses.stream().anyMatch(address -> isSameAddress(address, host))
                : names.stream().anyMatch(name -> covers(canonical(name), canonical(host)));
    }

    /** A wildcard stands for exactly the first label. */
    private static boolean covers(String name, String host) {
        int dot = host.indexOf('.');
        return name.equals(host) || (dot > 0 && name.equals("*" + host.substring(dot)));
    }

    private static boolean isSameAddress(String certified, String host) {
        try {
            // Literals are only parsed. A certificate can also hold a subnet, which would be looked up as a name.
            return !certified.contains("/") && InetAddress.getByName(certified).equals(InetAddress.getByName(host));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        List<String> all = Stream.concat(
                        names.stream(), addresses.stream().map(ip -> ip.contains(":") ? "[" + ip + "]" : ip))
                .map(name -> name.replaceAll("\\p{Cntrl}", "?"))
                .toList();
        return all.isEmpty() ? "no host" : String.join(", ", all);
    }
}
