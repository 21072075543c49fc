import com.alibaba.nacos.api.naming.NamingService;
import com.alibaba.nacos.api.naming.pojo.Instance;
import com.alibaba.nacos.api.naming.pojo.ServiceInfo;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;

/**
 * Reads the list that a client holds. getAllInstances will not do: during a reconnect it subscribes
 * again and stores the response, which repairs the stale list that a test is looking for.
 */
final class Cache {
    private Cache() {
    }

    static List<Instance> instances(NamingService naming, String group, String service) throws ReflectiveOperationException {
        Object holder = holder(naming);
        Map<?, ?> all = (Map<?, ?>) holder.getClass().getMethod("getServiceInfoMap").invoke(holder);
        ServiceInfo info = (ServiceInfo) all.get(group + "@@" + service);
        return info == null ? List.of() : info.getHosts();
    }

    private static Object holder(NamingService naming) throws ReflectiveOperationException {
        Field field;
        try {
            field = naming.getClass().getDeclaredField("serviceInfoHolder");
        } catch (NoSuchFieldException e) {
            field = naming.getClass().getDeclaredField("hostReactor"); // 1.x
        }
        field.setAccessible(true);
        return field.get(naming);
    }
}
