package io.vigil.spring;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;

/** Tells the {@link TestDeployment} when each test and class begins and ends. */
final class EmbeddedVigilListener implements TestExecutionListener {
  /** The deployments that the tests of this listener's class have used. */
  private final Set<TestDeployment> used = ConcurrentHashMap.newKeySet();

  @Override
  public void beforeTestMethod(TestContext test) {
    if (TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), EmbeddedVigil.class)) {
      TestDeployment deployment = test.getApplicationContext().getBean(TestDeployment.class);
      if (used.add(deployment)) {
        deployment.beforeClass();
      }
      deployment.beforeTest();
      test.setAttribute(TestDeployment.BEAN, deployment);
    }
  }

  @Override
  public void afterTestMethod(TestContext test) {
    if (test.removeAttribute(TestDeployment.BEAN) instanceof TestDeployment deployment) {
      deployment.afterTest();
    }
  }

  @Override
  public void afterTestClass(TestContext test) {
    used.forEach(TestDeployment::afterClass);
    used.clear();
  }
}
